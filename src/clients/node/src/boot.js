'use strict';

const { readFileSync } = require('./builtins.js').fs;

const MACHINE_ID_LENGTH = 32;
const BOOT_ID_LENGTH = 36;
const FNV_OFFSET = 0xcbf29ce484222325n;
const FNV_PRIME = 0x100000001b3n;

/**
 * Identifies this host until its next reboot, as rule LK-393 of the protocol defines. The result is empty if that is
 * not possible. It is not cached, because a checkpoint can move a process.
 */
function currentBoot() {
  const machineId = read('/etc/machine-id');
  const name = read('/proc/sys/kernel/hostname');
  const bootId = read('/proc/sys/kernel/random/boot_id');
  if (machineId.length !== MACHINE_ID_LENGTH || !name || bootId.length !== BOOT_ID_LENGTH) {
    return '';
  }
  let digest = FNV_OFFSET;
  for (const byte of machineId + name + bootId) {
    digest = BigInt.asUintN(64, (digest ^ BigInt(byte.charCodeAt(0))) * FNV_PRIME);
  }
  return String(digest >> 8n);
}

/** @param {string} path */
function read(path) {
  try {
    return readFileSync(path, 'latin1').trim();
  } catch {
    return '';
  }
}

exports.currentBoot = currentBoot;
