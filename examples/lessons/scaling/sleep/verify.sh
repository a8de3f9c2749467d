#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }

panal service why shop 2>/dev/null | grep -q asleep || say "The shop is not asleep yet." "La tienda aún no duerme."
