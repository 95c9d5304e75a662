"""database-client.py write|read postgres|etcd ADDRESS

write: writes 0, 1, 2 and so on until SIGTERM, and prints a line of JSON for each attempt. It repeats no number.
read: prints the stored numbers.
"""
import itertools
import json
import signal
import sys
import time
from base64 import b64decode, b64encode
from http.client import HTTPConnection, HTTPException

import psycopg2

PAUSE_SECONDS = 0.1
LIMIT_SECONDS = 2


class Postgres:
    def __init__(self, address: str) -> None:
        # The address of a deleted pod does not answer at all, so only TCP's own limits end such a connection.
        limits = {'connect_timeout': LIMIT_SECONDS, 'tcp_user_timeout': LIMIT_SECONDS * 1000}
        connection = psycopg2.connect(host=address, user='postgres', keepalives_idle=1, keepalives_interval=1, **limits)
        connection.autocommit = True
        self.cursor = connection.cursor()
        self.cursor.execute('CREATE TABLE IF NOT EXISTS writes (number integer)')

    def write(self, number: int) -> str:
        """Returns what tells one primary from the next. A timeline does not: after a loss, two can have the same."""
        self.cursor.execute('INSERT INTO writes VALUES (%s) RETURNING pg_postmaster_start_time()::text', [number])
        return self.cursor.fetchone()[0]

    def read(self) -> list[int]:
        self.cursor.execute('SELECT number FROM writes')
        return [number for (number,) in self.cursor]


class Etcd:
    def __init__(self, address: str) -> None:
        self.connection = HTTPConnection(address, 2379, timeout=LIMIT_SECONDS)

    def write(self, number: int) -> None:
        self.post('put', {'key': b'%d' % number})

    def read(self) -> list[int]:
        answer = self.post('range', {'key': b'\0', 'range_end': b'\0'})
        return [int(b64decode(entry['key'])) for entry in answer.get('kvs', [])]

    def post(self, method: str, fields: dict[str, bytes]) -> dict:
        body = json.dumps({name: b64encode(value).decode() for name, value in fields.items()})
        self.connection.request('POST', f'/v3/kv/{method}', body)
        response = self.connection.getresponse()
        if response.status != 200:
            raise HTTPException(response.read())
        return json.load(response)


def write(connect: type[Postgres | Etcd], address: str) -> None:
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    database = None
    for number in itertools.count():
        try:
            database = database or connect(address)
            primary = database.write(number)
        except (OSError, HTTPException, psycopg2.Error):
            database = primary = None
        attempt = {'number': number, 'endedAtSeconds': time.monotonic(), 'isAcknowledged': database is not None}
        print(json.dumps({**attempt, 'primary': primary}), flush=True)
        # An outage must end before the client does, or its length would be unknown.
        if database and signal.SIGTERM in signal.sigpending():
            return
        time.sleep(PAUSE_SECONDS)


def read(connect: type[Postgres | Etcd], address: str) -> None:
    print(json.dumps(connect(address).read()))


{'write': write, 'read': read}[sys.argv[1]]({'postgres': Postgres, 'etcd': Etcd}[sys.argv[2]], sys.argv[3])
