#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }

panal service why shop 2>/dev/null | grep -q "a request waits" ||
    say "No request has woken the shop yet." "Ninguna petición ha despertado aún la tienda."
