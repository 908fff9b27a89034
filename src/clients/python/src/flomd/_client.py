"""The entry point of the library."""

from __future__ import annotations

import math
import os
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING

from ._http import Transport
from ._lease import Service
from ._lock import Lock, LockOptions
from ._support import Pool

if TYPE_CHECKING:
    from typing_extensions import Unpack

DEFAULT_URL = "http://127.0.0.1:8080"
# The longest time that one server may take to answer, before the next one is tried.
MAX_RESPONSE_TIME = 5.0


class Client:
    """A client of a flomd server or cluster. It is thread-safe, survives fork, and needs no closing.

    Args:
        url: One URL, or several as a list or separated by commas. Defaults to ``$FLOM_URL``, then to this host.
        token: The bearer token, or a function that returns the current one. Defaults to ``$FLOM_TOKEN``.
        ca_file: A PEM file with the certificate authorities to trust. Defaults to ``$FLOM_CA_FILE``.
        ttl: Seconds after which the server frees the locks of a client that has died.
        timeout: Seconds for which a request is repeated if no server answers.
        name: How others see this client. Defaults to ``user@host program[pid]``.
    """

    def __init__(
        self,
        url: str | Sequence[str] | None = None,
        *,
        token: str | Callable[[], str] | None = None,
        ca_file: str | os.PathLike[str] | None = None,
        ttl: float = 30,
        timeout: float = 10,
        name: str | None = None,
    ) -> None:
        if not (0 < ttl < math.inf and timeout > 0):
            raise ValueError(f"ttl and timeout must be positive numbers of seconds, not {ttl!r} and {timeout!r}")
        if url is None:
            url = os.environ.get("FLOM_URL") or DEFAULT_URL
        transport = Transport(
            url.split(",") if isinstance(url, str) else url,
            os.environ.get("FLOM_TOKEN") if token is None else token,
            ca_file or os.environ.get("FLOM_CA_FILE"),
            min(ttl / 6, timeout, MAX_RESPONSE_TIME),
        )
        self._service = Service(transport, ttl, timeout, name, Pool())

    def lock(self, name: str, *more: str, shared: bool = False, **options: Unpack[LockOptions]) -> Lock:
        """Return the lock with this name, which may be any text. Several names are acquired together or not at all.

        Shared holders run at the same time, and exclude only those that are not shared.
        """
        names = _texts(name, *more)
        return Lock(
            self._service, names, {"kind": "lock", "resource": names, "mode": "PR" if shared else "EX"}, options
        )

    def semaphore(self, name: str, permits: int, *, quantity: int = 1, **options: Unpack[LockOptions]) -> Lock:
        """Return a lock on ``quantity`` permits of a semaphore. All its clients must name the same ``permits``."""
        parameters = {"kind": "semaphore", "resource": f"{name}[{permits}]", "quantity": quantity}
        return Lock(self._service, _texts(name), parameters, options)

    def pool(
        self, elements: Sequence[str], *, quantity: int = 1, element: str | None = None, **options: Unpack[LockOptions]
    ) -> Lock:
        """Return a lock on any ``quantity`` free elements of a pool, or on the given ``element``.

        Elements consist of letters and digits. All clients of a pool must list the same ones in the same order.
        """
        if not isinstance(elements, Sequence) or isinstance(elements, str) or "." in "".join(elements):
            raise ValueError(f"elements must be a list of alphanumeric words, not {elements!r}")
        parameters = {"kind": "set", "resource": ".".join(elements), "quantity": quantity, "element": element}
        return Lock(self._service, elements, parameters, options)


def _texts(*names: str) -> Sequence[str]:
    if not all(isinstance(name, str) for name in names):
        raise TypeError(f"names must be strings, and options must be keyword arguments; got {names!r}")
    return list(names)
