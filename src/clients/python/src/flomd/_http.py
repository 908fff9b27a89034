"""Requests to the lease API, with failover between servers."""

from __future__ import annotations

import http.client
import json
import os
import re
import ssl
import weakref
from collections.abc import Callable, Sequence
from typing import Any
from urllib.parse import urlsplit

from ._errors import RefusedError, UnavailableError, error_of
from ._support import Pool, log

Json = dict[str, Any]

MAX_RESPONSE_BYTES = 1 << 20
TOO_OLD = "this release of flomd is too old for the library, because it lacks the parameter 'kind'"
UNKNOWN_HOST = "the server does not accept this host name (status 421); add it to flom.http.allowed-hosts"


class Server:
    """One address and its idle connections."""

    def __init__(self, url: str, tls: ssl.SSLContext | None) -> None:
        parts = urlsplit(url.strip())
        if parts.scheme not in ("http", "https") or not parts.hostname or re.search("[@?#]", url):
            # The message omits the URL, which may contain a password.
            raise ValueError("a URL must have the form http[s]://host[:port][/path], without credentials or a query")
        if tls and parts.scheme == "http":
            raise ValueError(f"a certificate authority is set, but {url} does not use https")
        self.url = parts.geturl().rstrip("/")
        self._tls = (tls or ssl.create_default_context()) if parts.scheme == "https" else None
        self._address = (parts.hostname, parts.port or (443 if self._tls else 80))
        self._path = parts.path.rstrip("/") + "/api/v1/lease"
        self._idle: Pool[http.client.HTTPConnection] = Pool()
        weakref.finalize(self, _close_all, self._idle)

    def exchange(
        self, method: str, path: str, headers: dict[str, str], body: bytes, timeout: float, poll: float
    ) -> tuple[int, bytes]:
        """Return the status and body of the response, which the server may delay by ``poll`` seconds."""
        idle = self._idle.take()
        connection = idle or self._connect(timeout)
        try:
            connection.sock.settimeout(timeout + poll)
            connection.request(method, self._path + path, body, headers)
            with connection.getresponse() as response:
                content = response.read(MAX_RESPONSE_BYTES)
                reusable = response.isclosed() and not response.will_close
        except BaseException as error:
            connection.close()
            if idle and isinstance(error, (ConnectionError, ssl.SSLError)):
                # The server has closed the idle connection, and probably the older ones as well.
                _close_all(self._idle)
                return self.exchange(method, path, headers, body, timeout, poll)
            raise
        if reusable:
            self._idle.put(connection)
        else:
            connection.close()
        return response.status, content

    def _connect(self, timeout: float) -> http.client.HTTPConnection:
        connection = (
            http.client.HTTPSConnection(*self._address, timeout=timeout, context=self._tls)
            if self._tls
            else http.client.HTTPConnection(*self._address, timeout=timeout)
        )
        connection.connect()
        return connection


def _close_all(connections: Pool[http.client.HTTPConnection]) -> None:
    while connection := connections.take():
        connection.close()


class Transport:
    """Sends each request to the first server that can answer it. Thread-safe."""

    def __init__(
        self,
        urls: Sequence[str],
        token: str | Callable[[], str] | None,
        ca_file: str | os.PathLike[str] | None,
        timeout: float,
    ) -> None:
        if not urls:
            raise ValueError("at least one URL is required")
        tls = ssl.create_default_context(cafile=ca_file) if ca_file else None
        self._servers = [Server(url, tls) for url in urls]
        self._token = token
        self._timeout = timeout
        self._first = 0

    def send(self, method: str, path: str, secret: str, parameters: Json, poll: float = 0) -> Json:
        """Try each server once. All requests of the API are idempotent, so callers may repeat them."""
        headers = {"Flom-Lease": secret, "Content-Type": "application/json", **self._authorization()}
        body = json.dumps(parameters).encode()
        failures: list[str] = []
        problem: Json = {}
        permanent = 0
        first = self._first
        for index in [*range(first, len(self._servers)), *range(first)]:
            server = self._servers[index]
            try:
                status, content = server.exchange(method, path, headers, body, self._timeout, poll)
            except (OSError, http.client.HTTPException) as error:
                failure = str(error) or repr(error)
                permanent += isinstance(error, ssl.SSLCertVerificationError)
            else:
                answer = _parse(content)
                if status == http.HTTPStatus.MISDIRECTED_REQUEST:
                    failure = UNKNOWN_HOST
                    permanent += 1
                elif not answer:
                    failure = f"status {status}, which is not a flomd response"
                elif status < 300:
                    return answer
                elif answer.get("parameter") == "kind":
                    failure, problem = TOO_OLD, answer
                    permanent += 1
                elif status < 500:
                    raise error_of(answer)
                else:
                    failure, problem = answer.get("detail", f"status {status}"), answer
            log.debug("%s: %s", server.url, failure)
            failures.append(f"{server.url}: {failure}")
            self._first = (index + 1) % len(self._servers)
        raise (RefusedError if permanent == len(failures) else UnavailableError)("; ".join(failures), problem)

    def _authorization(self) -> dict[str, str]:
        token = self._token() if callable(self._token) else self._token
        if not token:
            return {}
        if not re.fullmatch("[!-~]+", token.strip()):
            # http.client would put the token into its own message.
            raise ValueError("the token must consist of visible ASCII characters")
        return {"Authorization": f"Bearer {token.strip()}"}


def _parse(content: bytes) -> Json | None:
    try:
        answer = json.loads(content)
    except ValueError:
        return None
    return answer if isinstance(answer, dict) else None
