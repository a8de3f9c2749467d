#!/usr/bin/env python3
"""Runs Chromium (or $CHROMIUM) without netlink sockets, so that it does not hear of this host's interfaces.

Chromium fails its open requests, also those to 127.0.0.1, whenever the host gains or loses an address. Tests that run
at the same time make bridges all the time. The filter's form: seccomp(2).
"""
import ctypes
import errno
import os
import platform
import socket
import struct
import sys

SOCKET_CALL = {"x86_64": 41, "aarch64": 198}[platform.machine()]
LOAD, UNLESS_EQUAL_SKIP, RETURN = 0x20, 0x15, 0x06
NUMBER_OF_CALL, FIRST_ARGUMENT = 0, 16
FAIL, ALLOW = 0x50000, 0x7FFF0000
SET_NO_NEW_PRIVILEGES, SET_SECCOMP, FILTER_MODE = 38, 22, 2

steps = [(LOAD, 0, 0, NUMBER_OF_CALL), (UNLESS_EQUAL_SKIP, 0, 3, SOCKET_CALL),
         (LOAD, 0, 0, FIRST_ARGUMENT), (UNLESS_EQUAL_SKIP, 0, 1, socket.AF_NETLINK),
         (RETURN, 0, 0, FAIL | errno.EAFNOSUPPORT), (RETURN, 0, 0, ALLOW)]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
program = struct.pack("HP", len(steps), ctypes.addressof(code))
libc = ctypes.CDLL(None, use_errno=True)
if libc.prctl(SET_NO_NEW_PRIVILEGES, 1, 0, 0, 0) or libc.prctl(SET_SECCOMP, FILTER_MODE, program, 0, 0):
    sys.exit("cannot filter Chromium's system calls: " + os.strerror(ctypes.get_errno()))
browser = os.environ.get("CHROMIUM", "/usr/bin/chromium")
os.execv(browser, [browser, *sys.argv[1:]])
