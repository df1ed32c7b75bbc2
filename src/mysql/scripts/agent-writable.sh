# shellcheck shell=bash
check_writable() { :; }
