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
        raise ValueError("the token must consist of visible ASCII characters; if its file is UTF-16, save it as UTF-8")
    return token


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
