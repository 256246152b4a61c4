import { CsvReader } from './csv-reader.ts';
import type { Format } from './detect-format.ts';
import { EdnReader } from './edn.ts';
import { JepsenLogReader } from './jepsen-log.ts';
import { JsonReader } from './json-reader.ts';
import { type EventReader, type EventSink, JsonLinesReader } from './jsonl.ts';
import type { PorcupineOptions } from './porcupine-errors.ts';

export function readerOf(format: Format, sink: EventSink, porcupine: PorcupineOptions = {}): EventReader {
  switch (format) {
    case 'jsonl':
      return new JsonLinesReader(sink);
    case 'json':
      return new JsonReader(sink, porcupine);
    case 'edn':
      return new EdnReader(sink);
    case 'jepsen-log':
      return new JepsenLogReader(sink);
    case 'csv':
      return new CsvReader(sink);
    default:
      return format satisfies never;
  }
}
