/** Node's modules that take milliseconds to load, for code that is part of a short command but rarely needs them. */

export const crypto = () => process.getBuiltinModule('node:crypto');

export const zlib = () => process.getBuiltinModule('node:zlib');
