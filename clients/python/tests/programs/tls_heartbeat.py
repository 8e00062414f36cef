"""Sends heartbeats over TLS to a server of its own: tls_heartbeat.py NAME PEM_FILE plain|late-patch."""

import ssl
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from importlib import import_module
from multiprocessing import get_context

from holdfast_client import UnavailableError
from holdfast_client._config import Config
from holdfast_client._heartbeat import HeartbeatChannel
from holdfast_client._transport import Request, Transport

_, pem, mode = sys.argv[1:]


class Echo(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.wfile.write(b"HTTP/1.1 200 OK\r\nHoldfast-Node: n1\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
        self.close_connection = b"close" in body


server, server_tls = HTTPServer(("127.0.0.1", 0), Echo), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
server_tls.load_cert_chain(pem)
server.socket = server_tls.wrap_socket(server.socket, server_side=True)
get_context("fork").Process(target=server.serve_forever, daemon=True).start()
tls = ssl.create_default_context(cafile=pem)
if mode == "late-patch":
    import_module("gevent.monkey").patch_all(os=False, signal=False, subprocess=False)

for host, timeout in (("127.0.0.1", 120), ("localhost", 5)):
    config = Config(f"https://{host}:{server.server_port}", {"tls": tls, "request_timeout": 120})
    channel = HeartbeatChannel(Transport(config))
    try:
        for text in ("x" * 100_000, "close", "reconnected"):
            assert channel.send(Request("POST", "echo", {"text": text}), 120, timeout).body == {"text": text}
        print(host, "responded")
    except UnavailableError as error:
        print(error)
    channel.close()
