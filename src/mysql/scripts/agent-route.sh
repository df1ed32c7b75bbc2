# shellcheck shell=bash
route_to_primary() { :; }
