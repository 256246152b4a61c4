/** Shortens lines of logs for messages. */

/** Removes the directories from absolute paths. */
export const withoutDirectories = (text: string): string =>
  text.replaceAll(/(?:file:\/\/|(?<![\w.:/-]))(?:\/[^\s/'"():]+)+\/(?=[^\s/])/g, '…/');

/** Removes the date and time from the start of a line. */
export const withoutTimestamp = (line: string): string =>
  line.replace(/^\[?\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| UTC|[+-]\d\d:?\d\d)?\]?[\s|]*/, '');
