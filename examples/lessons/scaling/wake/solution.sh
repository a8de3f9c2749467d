#!/bin/bash
time curl -sk --resolve shop.test:443:127.0.0.1 https://shop.test/
