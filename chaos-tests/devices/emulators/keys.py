"""Signatures of the fakes beside this file, with private keys in PEM."""

import subprocess
import tempfile


def openssl(*arguments):
    return subprocess.run(["openssl", *arguments], check=True, capture_output=True).stdout


def sign(key, message):
    with tempfile.NamedTemporaryFile() as content:
        content.write(message)
        content.flush()
        return openssl("pkeyutl", "-sign", "-inkey", str(key), "-rawin", "-in", content.name)
