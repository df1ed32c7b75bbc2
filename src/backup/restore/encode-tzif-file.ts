/** Encodes a time zone as a TZif file of version 1 (RFC 8536), which the TZ variable can name. */
import type { Zone } from '../../mysql/config/system-time-zone.ts';

const ABBREVIATION = 'SYS\0';

export function zoneFile(zone: Zone): Buffer {
  const changes = Object.entries(zone);
  const offsets = [...new Set(Object.values(zone))];
  // The header counts UT indicators, standard indicators, leap seconds, transitions, time types and
  // abbreviation characters.
  const counts = [0, 0, 0, changes.length, offsets.length, ABBREVIATION.length];
  return Buffer.concat([
    Buffer.from('TZif'.padEnd(20, '\0')),
    ...counts.map(int32),
    ...changes.map(([from]) => int32(Number(from))),
    Buffer.from(changes.map(([, offset]) => offsets.indexOf(offset))),
    ...offsets.flatMap((offset) => [int32(offset), Buffer.alloc(2)]),
    Buffer.from(ABBREVIATION),
  ]);
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}
