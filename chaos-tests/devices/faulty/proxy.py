"""An HTTP proxy in front of one member's device, which fails as a file says: PORT TARGET FAULT-FILE.

The file has one line, which each request reads anew:
  (empty)            passes everything on
  hang               never answers
  late SECONDS       answers late
  wrong              changes one bit of each signature in a JSON answer
  replace OLD NEW    replaces a text in path, headers and body of requests, as the name of a key or a token
  answer STATUS BODY answers itself
"""

import base64
import http.client
import http.server
import re
import ssl
import sys
import time
import urllib.parse

port, target, fault_file = int(sys.argv[1]), urllib.parse.urlsplit(sys.argv[2]), sys.argv[3]
signature = re.compile(rb'("signature": *"(?:vault:v1:)?)([A-Za-z0-9+/=]+)"', re.IGNORECASE)


def fault():
    with open(fault_file, encoding="utf-8") as file:
        return file.readline().strip().split(maxsplit=2) or [""]


def damaged(match):
    content = bytearray(base64.b64decode(match[2]))
    content[0] ^= 1
    return match[1] + base64.b64encode(content) + b'"'


def connect():
    if target.scheme == "https":
        # The device is on this host and belongs to the same trial.
        return http.client.HTTPSConnection(target.netloc, context=ssl._create_unverified_context())
    return http.client.HTTPConnection(target.netloc)


class Proxy(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    wbufsize = -1  # one write for head and body

    def setup(self):
        super().setup()
        self.device = connect()

    def finish(self):
        self.device.close()
        super().finish()

    def pass_on(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        path, headers = self.path, {name: text for name, text in self.headers.items() if name.lower() != "content-length"}
        word, *rest = fault()
        if word == "hang":
            while fault()[0] == "hang":
                time.sleep(0.1)
            self.close_connection = True
            return
        if word == "answer":
            self.answer(int(rest[0]), {"Content-Type": "application/json"}, rest[1].encode())
            return
        if word == "replace":
            old, new = rest
            path, body = path.replace(old, new), body.replace(old.encode(), new.encode())
            headers = {name: text.replace(old, new) for name, text in headers.items()}
        if word == "late":
            time.sleep(float(rest[0]))
        self.device.request(self.command, path, body or None, headers)
        answer = self.device.getresponse()
        content = answer.read()
        if word == "wrong":
            content = signature.sub(damaged, content)
        self.answer(answer.status, dict(answer.getheaders()), content)

    def answer(self, status, headers, content):
        self.send_response(status)
        for name, text in headers.items():
            if name.lower() not in ("content-length", "transfer-encoding", "connection", "server", "date"):
                self.send_header(name, text)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_POST = do_PUT = pass_on

    def log_message(self, form, *arguments):
        pass


class Server(http.server.ThreadingHTTPServer):
    daemon_threads = True


Server(("127.0.0.1", port), Proxy).serve_forever()
