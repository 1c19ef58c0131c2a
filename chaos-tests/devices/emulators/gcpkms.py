"""Google Cloud KMS and its token server, as far as a signer asks them: PORT DIRECTORY.

The private key of version N of the only key is DIRECTORY/N.pem. Neither tokens nor permissions are checked.
"""

import base64
import http.server
import json
import pathlib
import re
import sys

from keys import openssl, sign

port, directory = int(sys.argv[1]), pathlib.Path(sys.argv[2])


def crc32c(content):
    rest = 0xFFFFFFFF
    for byte in content:
        rest ^= byte
        for _ in range(8):
            rest = rest >> 1 ^ (0x82F63B78 if rest & 1 else 0)
    return str(rest ^ 0xFFFFFFFF)


def asymmetric_sign(name, key, request):
    signature = sign(key, base64.b64decode(request["data"]))
    return {
        "name": name,
        "signature": base64.b64encode(signature).decode(),
        "signatureCrc32c": crc32c(signature),
        "verifiedDataCrc32c": True,
    }


def public_key(name, key):
    pem = openssl("pkey", "-in", str(key), "-pubout")
    return {"name": name, "algorithm": "EC_SIGN_ED25519", "pem": pem.decode(), "pemCrc32c": crc32c(pem)}


class Service(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    wbufsize = -1  # one write for head and body

    def answer(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        asked = re.fullmatch(r"/v1/(.*/cryptoKeyVersions/(\d+))(/publicKey|:asymmetricSign)", self.path)
        if self.path == "/token":
            said = {"access_token": "token", "expires_in": 3600, "token_type": "Bearer"}
        elif not asked:
            self.send_error(404)
            return
        elif asked[3] == "/publicKey":
            said = public_key(asked[1], directory / f"{asked[2]}.pem")
        else:
            said = asymmetric_sign(asked[1], directory / f"{asked[2]}.pem", json.loads(body))
        content = json.dumps(said).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_POST = answer

    def log_message(self, form, *arguments):
        pass


class Server(http.server.ThreadingHTTPServer):
    daemon_threads = True


Server(("127.0.0.1", port), Service).serve_forever()
