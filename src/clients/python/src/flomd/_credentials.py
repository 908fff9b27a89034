"""Tokens and certificate authorities, as editors save them."""

from __future__ import annotations

import codecs
import functools
import os
import re
import ssl
from pathlib import Path

_TOKEN = re.compile("[!-~]+")


@functools.lru_cache(1)
def clean_token(text: str) -> str:
    token = text.removeprefix("\ufeff").strip()
    if not _TOKEN.fullmatch(token):
        raise ValueError(f"the token is invalid: {_fault(token)}; expected only the token, in visible ASCII characters")
    return token


def _fault(token: str) -> str:
    if not token:
        return "it is empty"
    if "\0" in token:
        return "it contains NUL characters (if its file is UTF-16, save it as UTF-8)"
    if "\n" in token or "\r" in token:
        return "it has several lines"
    if " " in token or "\t" in token:
        return "it has several words (a name belongs only in the server's clients file)"
    return "it contains a control character or a non-ASCII character (if its file is UTF-16, save it as UTF-8)"


def trusting(ca_file: str | os.PathLike[str]) -> ssl.SSLContext:
    content = Path(ca_file).read_bytes()
    # PEM is ASCII, so this decodes UTF-16 and removes byte order marks, even in a concatenation of files.
    text = content.replace(b"\0", b"").decode("ascii", "ignore")
    if "CERTIFICATE-----" not in text:
        raise ssl.SSLError(ssl.SSL_ERROR_SSL, f"{ca_file} contains no PEM certificate (BEGIN CERTIFICATE)")
    # Only a file may contain the blocks of the kind TRUSTED CERTIFICATE.
    if "TRUSTED CERTIFICATE" in text and b"\0" not in content and codecs.BOM_UTF8 not in content:
        return ssl.create_default_context(cafile=ca_file)
    return ssl.create_default_context(cadata=text)
