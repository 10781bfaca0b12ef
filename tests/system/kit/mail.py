"""A mail server, a sendmail, and the settings that use them."""

import base64
import email.policy
import socket
import threading
import time

import pytest

MAIL = "urn:noria:yang:noria-mail"


def mail(content):
    return f'<mail xmlns="{MAIL}">{content}</mail>'


def recipient(name, address, more=""):
    return f"<recipient><name>{name}</name><address>{address}</address>{more}</recipient>"


@pytest.fixture(name="sendmail")
def fixture_sendmail(tmp_path):
    """A program in sendmail's place, and what it was given: {arguments, message}."""
    program, box = tmp_path / "sendmail", tmp_path / "box"
    box.mkdir()
    program.write_text(f'#!/bin/sh\ncat > "{box}/new.$$"\necho "$*" > "{box}/words.$$"\n'
                       f'mv "{box}/new.$$" "{box}/$$.mail"\n')
    program.chmod(0o755)

    def received():
        return [(f.with_name("words." + f.stem).read_text().strip(),
                 email.message_from_bytes(f.read_bytes(), policy=email.policy.default))
                for f in sorted(box.glob("*.mail"), key=lambda f: f.stat().st_mtime_ns)]
    return program, received


class MailServer:
    """A mail server that keeps what it is given, or refuses recipients with its own answer."""

    def __init__(self):
        self.messages, self.logins, self.hello = [], [], None
        self.answer = "250 fine"
        self.refused = None  # an address that is not taken
        self.pause = 0  # before it says that a message is taken
        self.socket = socket.create_server(("127.0.0.1", 0))
        self.port = self.socket.getsockname()[1]
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        while True:
            connection, _ = self.socket.accept()
            threading.Thread(target=self.talk, args=(connection,), daemon=True).start()

    def talk(self, connection):
        with connection, connection.makefile("rwb", buffering=0) as stream:
            def say(text):
                stream.write(text.encode() + b"\r\n")
            say("220 ready")
            envelope = []
            for line in iter(stream.readline, b""):
                word = line.decode().strip()
                if word.upper().startswith(("EHLO", "HELO")):
                    self.hello = word.split()[1]
                    say("250-me\r\n250 AUTH PLAIN")
                elif word.upper().startswith("AUTH PLAIN"):
                    given = word.split()[2] if len(word.split()) > 2 else None
                    if given is None:
                        say("334 ")
                        given = stream.readline().decode().strip()
                    self.logins.append(base64.b64decode(given).decode())
                    say("235 welcome")
                elif word.upper().startswith("RCPT"):
                    address = word.split("<")[1].split(">")[0]
                    if address == self.refused:
                        say("550 nobody here")
                        continue
                    envelope.append(address)
                    say(self.answer)
                elif word.upper() == "DATA":
                    say("354 go on")
                    data = b""
                    while not data.endswith(b"\r\n.\r\n"):
                        data += stream.readline()
                    self.messages.append((envelope, email.message_from_bytes(
                        data[:-3], policy=email.policy.default)))
                    envelope = []
                    time.sleep(self.pause)
                    say("250 taken")
                elif word.upper() == "QUIT":
                    say("221 bye")
                    return
                else:
                    say("250 fine")


def figures(session):
    return {leaf: session.get(f"mail/{leaf}") for leaf in ("waiting", "sent", "failed",
                                                           "last-error", "last-sent")}
