# shellcheck shell=bash
manage_storage() { :; }
