"""Renames packages in compiled Java classes."""

from __future__ import annotations

import re
import struct

HEADER_SIZE = 10
TEXT_TAG = 1
WIDE_TAGS = (5, 6)
# The sizes of the other entries of the constant pool, by tag (Java Virtual Machine Specification, section 4.4).
ENTRY_SIZES = {3: 5, 4: 5, 5: 9, 6: 9, 7: 3, 8: 3, 9: 5, 10: 5, 11: 5, 12: 5, 15: 4, 16: 3, 17: 5, 18: 5}


def remove_from_names(class_file: bytes, pattern: str) -> bytes:
    """Return the class without the matches of the pattern in the texts of its constant pool."""
    (count,) = struct.unpack_from(">H", class_file, HEADER_SIZE - 2)
    parts = [class_file[:HEADER_SIZE]]
    position, index = HEADER_SIZE, 1
    while index < count:
        tag, length = struct.unpack_from(">BH", class_file, position)
        end = position + (3 + length if tag == TEXT_TAG else ENTRY_SIZES[tag])
        entry = class_file[position:end]
        if tag == TEXT_TAG:
            text = re.sub(pattern.encode(), b"", entry[3:])
            entry = struct.pack(">BH", tag, len(text)) + text
        parts.append(entry)
        position, index = end, index + (2 if tag in WIDE_TAGS else 1)
    return b"".join(parts) + class_file[position:]
