#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }

grep -qs 'service notes' ~/forecast ||
    say "The file ~/forecast has no forecast for worker2 yet." "El archivo ~/forecast todavía no tiene el pronóstico de worker2."
