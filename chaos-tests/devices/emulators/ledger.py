"""A Ledger with the Tendermint validator app, behind a device file: FILE PRIVATE-KEY FAULT-FILE.

It reads messages and guards its signatures as the published source of the app does. Somebody stands at it and accepts each height at once.
FAULT-FILE may have one word: hang, dead, late, wrong (a bit of each signature is changed), or other (another key).
"""

import errno
import os
import pathlib
import pty
import struct
import sys
import termios
import time
import tty

from keys import openssl, sign

file, key, fault_file = map(pathlib.Path, sys.argv[1:])
other_key = pathlib.Path(f"{file}.other")
OK, INVALID, NOT_SATISFIED, UNKNOWN = 0x9000, 0x6984, 0x6985, 0x6D00
# How a vote follows a proposal, and a precommit a prevote.
STEPS = {32: 0, 1: 1, 2: 2}


def step(message):
    """Height, round and step, as far as the app reads a message; None for what it does not know."""
    if message[0] + 1 != len(message):
        return None
    kind, height, turn, at = 0, 0, 0, 1
    while at < len(message):
        tag = message[at]
        if tag == 0x08:
            kind, at = message[at + 1], at + 2
        elif tag == 0x11:
            height, at = struct.unpack_from("<q", message, at + 1)[0], at + 9
        elif tag == 0x19:
            turn, at = struct.unpack_from("<q", message, at + 1)[0], at + 9
        elif tag in (0x0A, 0x10, 0x18):
            return None
        else:
            break
    return (height, turn, STEPS[kind]) if kind in STEPS else None


class Ledger:
    def __init__(self):
        self.last = None

    def answer(self, command, fault):
        private = other_key if fault == "other" else key
        if command[1] == 1:
            return openssl("pkey", "-in", str(private), "-pubout", "-outform", "DER")[-32:], OK
        if command[1] != 2:
            return b"", UNKNOWN
        asked = step(command[5:])
        if asked is None:
            return b"\0", INVALID
        if self.last is not None and asked <= self.last:
            return b"", NOT_SATISFIED
        self.last = asked
        signature = sign(private, command[5:])
        return (bytes([signature[0] ^ 1]) + signature[1:] if fault == "wrong" else signature), OK


def command(master):
    """The next command, and the channel that it came on. A report has 64 bytes, behind its number."""
    content, channel = b"", b""
    while len(content) < 2 or len(content) < 2 + int.from_bytes(content[:2], "big"):
        report = b""
        while len(report) < 65:
            report += os.read(master, 65 - len(report))
        channel, content = report[1:3], content + report[6:]
    return content[2 : 2 + int.from_bytes(content[:2], "big")], channel


def send(master, channel, data, status):
    content = struct.pack(">H", len(data) + 2) + data + struct.pack(">H", status)
    for number, start in enumerate(range(0, len(content), 59)):
        os.write(master, channel + struct.pack(">BH", 5, number) + content[start : start + 59].ljust(59, b"\0"))


def serve(master):
    ledger = Ledger()
    while True:
        try:
            asked, channel = command(master)
        except OSError as closed:
            if closed.errno != errno.EIO:
                raise
            # Nobody has the file open.
            time.sleep(0.01)
            continue
        fault = fault_file.read_text().strip() if fault_file.exists() else ""
        if fault == "dead":
            return
        if fault == "late":
            time.sleep(1.2)
        if fault != "hang":
            send(master, channel, *ledger.answer(asked, fault))


if not other_key.exists():
    openssl("genpkey", "-algorithm", "ed25519", "-out", str(other_key))
near, far = pty.openpty()
tty.setraw(far)
# A read gets a whole report, as from a real device.
settings = termios.tcgetattr(far)
settings[6][termios.VMIN] = 64
termios.tcsetattr(far, termios.TCSANOW, settings)
file.unlink(missing_ok=True)
file.symlink_to(os.ttyname(far))
os.close(far)
try:
    serve(near)
finally:
    file.unlink()
