# shellcheck shell=bash
manage_events() { :; }
