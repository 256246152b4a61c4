/** The constants and binary structures of the C code in `native`. A test compares them with what the compiler says. */

export const maxConnections = 512;

export const kinds = [
  'start',
  'kill',
  'signal',
  'tick',
  'open',
  'data',
  'close',
  'log',
  'no-space',
  'idle',
  'exited',
  'refused',
] as const;

export const requestLayout = {
  bytes: 56,
  offsets: {
    kind: 0,
    number: 4,
    size: 8,
    'now.monotonicNs': 16,
    'now.wallNs': 24,
    'now.simulationNs': 32,
    'now.syncNs': 40,
    'now.isDiskFull': 48,
  },
} as const;

export const replyLayout = {
  bytes: 24,
  offsets: {
    kind: 0,
    number: 4,
    size: 8,
    deadlineNs: 16,
  },
} as const;

export const undoRecordLayout = {
  bytes: 32,
  offsets: {
    simulationNs: 0,
    offset: 8,
    oldSize: 16,
    length: 24,
  },
} as const;
