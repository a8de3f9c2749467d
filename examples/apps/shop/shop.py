"""The smallest shop: GET / needs no database, POST /orders/NUMBER stores an order, and GET /orders lists them."""
import contextlib, os, pathlib, re, threading

import psycopg2, psycopg2.errors

PASSWORD = pathlib.Path("/run/secrets/postgres_shop").read_text().strip()
# Requests that wait for the database must leave threads for the other pages.
connections = threading.Semaphore(24)
idle = []


def commit(connection, statement, values):
    try:
        with connection, connection.cursor() as cursor:
            try:
                cursor.execute(statement, values)
            except psycopg2.errors.UndefinedTable:
                connection.rollback()
                cursor.execute("create table if not exists orders (id bigint primary key); " + statement, values)
            rows = "".join(f"{row[0]}\n" for row in cursor)
    except psycopg2.Error:
        connection.close()
        raise
    idle.append(connection)
    return rows


def query(statement, *values):
    if not connections.acquire(blocking=False):
        raise psycopg2.OperationalError("too many requests wait")
    try:
        # An idle connection may lead to a task that has ended, so a new one gets a second attempt.
        with contextlib.suppress(IndexError, psycopg2.Error):
            return commit(idle.pop(), statement, values)
        return commit(psycopg2.connect(os.environ["DATABASE"], password=PASSWORD), statement, values)
    finally:
        connections.release()


def respond(request):
    if request == "GET /":
        return "200 OK", "Welcome to the shop.\n"
    if request == "GET /orders":
        return "200 OK", query("select id from orders order by id")
    if order := re.fullmatch(r"POST /orders/(\d{1,18})", request):
        # A repeated order is written again: "do nothing" would acknowledge a row that no replica may have yet.
        return "201 Created", query("insert into orders values (%s) on conflict (id) do update set id = excluded.id returning id", order[1])
    return "404 Not Found", "There is no such page.\n"


def application(request, start):
    try:
        status, text = respond(f"{request['REQUEST_METHOD']} {request['PATH_INFO']}")
    except psycopg2.Error as failure:
        status, text = "503 Service Unavailable", f"Try again: {failure}\n"
    start(status, [("Content-Type", "text/plain"), ("Content-Length", str(len(text.encode())))])
    return [text.encode()]
