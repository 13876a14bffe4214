"""An S3 storage on loopback: SeaweedFS, behind a proxy that adds TLS and the faults of a storage.

Run as `python3 -m harness.s3_server` in tests/system, it serves until its input ends. It first
prints a line of JSON with the storage's address and keys. Each line of input is the name of a
Condition, and is printed again once that condition is in force.
"""

from __future__ import annotations

import contextlib
import hashlib
import http.client
import json
import os
import shutil
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Callable, Literal, get_args
from xml.etree import ElementTree

from .gavel_process import die_with_the_test, free_port
from .program import SKIPPED
from .waiting import limit_s, wait_for

# full: uploads are refused. slow: each request takes SLOW_S longer. silent: requests wait for
# another condition. gone: connections are closed without a response. busy: the response is 503.
# cut: the response breaks off in its body.
Condition = Literal["working", "full", "slow", "silent", "gone", "busy", "cut"]

SLOW_S = 1.0
HOST = "127.0.0.1"
REGION = "eu-central-1"
BUCKET = "house"
ACCESS_KEY_ID = "TESTACCESSKEY0000001"
SECRET_ACCESS_KEY = "test/secret+access/key/00000000000000001"
QUOTA_EXCEEDED = (b"<Error><Code>QuotaExceeded</Code>"
                  b"<Message>The bucket's quota is exceeded</Message></Error>")
SLOW_DOWN = (b"<Error><Code>SlowDown</Code>"
             b"<Message>Please reduce your request rate.</Message></Error>")
NOT_INSTALLED = "SeaweedFS is not installed (docs/contributors/development.md)"


def find_seaweedfs() -> str | None:
    cache = os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache"
    return shutil.which("weed") or shutil.which(f"{cache}/gavel/seaweedfs/bin/weed")


class S3Server:
    """Use it in a `with` statement of the main thread. It skips the test without SeaweedFS."""

    def __init__(self) -> None:
        self.condition: Condition = "working"
        # Receives the method and path of each request before the storage does, in another thread.
        # It may return a condition for this one request.
        self.on_request: Callable[[str, str], Condition | None] = lambda _method, _path: None
        self.requests: list[tuple[str, str]] = []
        self.uploaded_bytes = 0
        self.storage_port = free_port()
        self._port = free_port()
        self.endpoint = f"https://{HOST}:{self._port}"

    def __enter__(self) -> S3Server:
        with contextlib.ExitStack() as stack:
            self._folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="gavel-s3")))
            self.certificate = self._folder / "certificate.pem"
            self._start_storage(stack)
            self._start_proxy(stack)
            wait_for(self._accepts_uploads, 60, "SeaweedFS accepts uploads")
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *_error: object) -> None:
        self.condition = "gone"
        self._stack.close()

    def settings(self, prefix: str = "") -> dict[str, str]:
        """Gavel's settings for a repository in the bucket, except for the password. Its process
        also needs `certificate` in SSL_CERT_FILE."""
        return {"BACKUP_REPOSITORY": f"s3:{self.endpoint}/{BUCKET}/{prefix}".rstrip("/"),
                "BACKUP_REGION": REGION, "BACKUP_ACCESS_KEY_ID": ACCESS_KEY_ID,
                "BACKUP_SECRET_ACCESS_KEY": SECRET_ACCESS_KEY}

    def objects(self) -> dict[str, bytes]:
        """Everything in the bucket, by its key."""
        listing = ElementTree.fromstring(self._call("GET", ""))
        assert listing.findtext("{*}IsTruncated") == "false"
        keys = [str(key.text) for key in listing.iterfind(".//{*}Key")]
        return {key: self._call("GET", f"/{key}") for key in keys}

    def put(self, key: str, content: bytes) -> None:
        self._call("PUT", f"/{key}", content)

    def use_only_idle_time(self) -> None:
        """For a benchmark, since a real storage takes no processor away from its client."""
        for thread in (*os.listdir(f"/proc/{self._pid}/task"), str(self._proxy_thread.native_id)):
            os.sched_setscheduler(int(thread), os.SCHED_IDLE, os.sched_param(0))

    def _call(self, method: str, path: str, body: bytes = b"") -> bytes:
        return subprocess.run(
            ["curl", "--silent", "--fail", "--noproxy", "*", "--max-time", str(limit_s(30)),
             "--aws-sigv4", f"aws:amz:{REGION}:s3", "--request", method, "--data-binary", "@-",
             "--header", f"x-amz-content-sha256: {hashlib.sha256(body).hexdigest()}",
             "--header", "Content-Type: application/octet-stream",
             "--user", f"{ACCESS_KEY_ID}:{SECRET_ACCESS_KEY}",
             f"http://{HOST}:{self.storage_port}/{BUCKET}{path}"],
            input=body, capture_output=True, check=True).stdout

    def _accepts_uploads(self) -> bool:
        with contextlib.suppress(subprocess.CalledProcessError):
            self._call("PUT", "")  # fails once the bucket exists
        with contextlib.suppress(subprocess.CalledProcessError):
            for _ in range(2):  # after its first upload, SeaweedFS warms up for 15 seconds
                self.put("probe", b"probe")
            self._call("DELETE", "/probe")
            return True
        return False

    def _start_storage(self, stack: contextlib.ExitStack) -> None:
        program = find_seaweedfs()
        if program is None:
            raise unittest.SkipTest(NOT_INSTALLED)
        (self._folder / "s3.json").write_text(json.dumps({"identities": [{
            "name": "owner", "actions": ["Admin", "Read", "Write", "List"],
            "credentials": [{"accessKey": ACCESS_KEY_ID, "secretKey": SECRET_ACCESS_KEY}]}]}))
        ports = [f"-{part}.port={free_port()}" for part in ("master", "volume", "filer")]
        for part in ("master", "volume", "filer", "s3"):
            port = free_port()
            ports.append(f"-{part}.port.grpc={port}")
            # No option moves these sockets.
            stack.callback(Path(f"/tmp/seaweedfs-{part}-grpc-{port}.sock").unlink, missing_ok=True)
        process = subprocess.Popen(
            [program, f"-logdir={self._folder}", "server", "-dir=.", f"-ip={HOST}",
             f"-ip.bind={HOST}", *ports, "-master.telemetry=false", "-master.peers=none",
             "-master.volumeSizeLimitMB=1000", "-volume.max=32", "-volume.minFreeSpace=0",
             "-filer.localSocket=filer.sock", "-s3", "-s3.config=s3.json", f"-s3.ip.bind={HOST}",
             f"-s3.port={self.storage_port}", "-s3.port.iceberg=0", "-s3.localSocket=s3.sock"],
            cwd=self._folder, env={"HOME": str(self._folder), "TMPDIR": str(self._folder)},
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
            preexec_fn=die_with_the_test)
        stack.callback(process.wait)
        stack.callback(process.kill)
        self._pid = process.pid

    def _start_proxy(self, stack: contextlib.ExitStack) -> None:
        key = self._folder / "key.pem"
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1",
             "-nodes", "-subj", "/CN=storage", "-addext", f"subjectAltName=IP:{HOST}",
             "-keyout", key, "-out", self.certificate], capture_output=True, check=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.certificate, key)
        proxy = stack.enter_context(Proxy((HOST, self._port), Forwarder))
        proxy.storage = self
        proxy.socket = tls.wrap_socket(proxy.socket, server_side=True,
                                       do_handshake_on_connect=False)
        self._proxy_thread = threading.Thread(target=proxy.serve_forever, daemon=True)
        self._proxy_thread.start()
        stack.callback(proxy.shutdown)


class Proxy(ThreadingHTTPServer):
    request_queue_size = 64
    storage: S3Server


class Forwarder(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Proxy

    def handle(self) -> None:
        with contextlib.suppress(OSError):  # tests kill the clients
            super().handle()

    def forward(self) -> None:
        storage = self.server.storage
        length = int(self.headers.get("Content-Length", 0))
        body = self.rfile.read(length)
        storage.requests.append((self.command, self.path))
        storage.uploaded_bytes += length
        own_condition = storage.on_request(self.command, self.path)
        if storage.condition == "slow":
            time.sleep(SLOW_S)
        while storage.condition == "silent":
            time.sleep(0.05)
        condition = own_condition or storage.condition
        if condition == "gone" or len(body) < length:
            self.close_connection = True
        elif condition == "busy":
            self.respond(503, {"Content-Type": "application/xml"}, SLOW_DOWN)
        elif condition == "full" and self.command in ("PUT", "POST"):
            self.respond(403, {"Content-Type": "application/xml"}, QUOTA_EXCEEDED)
        else:
            with contextlib.closing(http.client.HTTPConnection(HOST, storage.storage_port)) as to:
                to.request(self.command, self.path, body or None, dict(self.headers))
                response = to.getresponse()
                content = response.read()
                if condition == "cut":
                    content, self.close_connection = content[:len(content) // 2], True
                self.respond(response.status, dict(response.getheaders()), content)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = forward

    def respond(self, status: int, headers: dict[str, str], body: bytes) -> None:
        self.send_response_only(status)
        for name, value in {"Content-Length": str(len(body)), **headers}.items():
            if name != "Transfer-Encoding":
                self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)


def serve() -> None:
    if find_seaweedfs() is None:
        print(NOT_INSTALLED, file=sys.stderr)
        sys.exit(SKIPPED)
    conditions = {name: name for name in get_args(Condition)}
    with S3Server() as server:
        print(json.dumps({"endpoint": server.endpoint, "bucket": BUCKET,
                          "certificate": str(server.certificate), "settings": server.settings()}),
              flush=True)
        for line in sys.stdin:
            server.condition = conditions[line.strip()]
            print(server.condition, flush=True)


if __name__ == "__main__":
    serve()
