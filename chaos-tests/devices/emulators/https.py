"""https.py CERTIFICATE KEY: a TLS server on loopback. Prints its port, and then the path of each request.

A request shows that the client has accepted the certificate. The server gives out Google access tokens, and refuses everything else.
"""
import http.server
import ssl
import sys

TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
TLS.load_cert_chain(*sys.argv[1:])


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        sys.stdout.write(self.path + "\n")
        sys.stdout.flush()
        token = self.path.endswith("/token")
        body = b'{"access_token": "t", "expires_in": 3600}' if token else b"{}"
        self.send_response(200 if token else 418)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET

    def log_message(self, *_):
        pass


class Server(http.server.ThreadingHTTPServer):
    def finish_request(self, request, address):
        try:
            with TLS.wrap_socket(request, server_side=True) as connection:
                Handler(connection, address, self)
        except OSError:
            pass  # The client has refused the certificate.


server = Server(("127.0.0.1", 0), Handler)
print(server.server_port, flush=True)
server.serve_forever()
