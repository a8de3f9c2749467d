#!/bin/bash
#panal: fault kill manager2
#panal: on manager3
while docker node ls >/dev/null 2>&1; do sleep 0.5; done
