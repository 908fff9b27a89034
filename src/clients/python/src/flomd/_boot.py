"""Identifies this host until its next reboot, as rule LK-393 of the protocol defines."""

from __future__ import annotations

MACHINE_ID_LENGTH = 32
BOOT_ID_LENGTH = 36
FNV_OFFSET = 0xCBF29CE484222325
FNV_PRIME = 0x100000001B3


def current_boot() -> int:
    """Return the digest, or 0 if it is unknown. It is not cached, because a checkpoint can move a process."""
    machine_id = _read("/etc/machine-id")
    name = _read("/proc/sys/kernel/hostname")
    boot_id = _read("/proc/sys/kernel/random/boot_id")
    if len(machine_id) != MACHINE_ID_LENGTH or not name or len(boot_id) != BOOT_ID_LENGTH:
        return 0
    digest = FNV_OFFSET
    for byte in machine_id + name + boot_id:
        digest = (digest ^ byte) * FNV_PRIME % 2**64
    return digest >> 8


def _read(path: str) -> bytes:
    try:
        with open(path, "rb") as file:
            return file.read().strip()
    except OSError:
        return b""
