#!/bin/bash
panal node what-if worker2 | tee ~/forecast
