export const standardInput = '/dev/stdin';

/** Formats a path for display: standard input is `-`. */
export const displayPath = (path: string): string => (path === standardInput ? '-' : path);
