/** The option with which a workload's clients send long strings in place of its numbers. See `padded-values.ts`. */
import type { OptionDeclaration } from '../../system-under-test/contract/options.ts';
import { UsageError } from '../support/errors.ts';
import type { Workload } from './workload.ts';

export const minValueBytes = 32;
export const maxValueBytes = 1024 * 1024;

export const valueBytesOption: OptionDeclaration = {
  summary: 'send the values as strings of varying length, up to this many bytes; 0 sends integers',
  default: '0',
};

/** @throws UsageError */
export function paddingOf({
  'value-bytes': given = '0',
}: Readonly<Record<string, string>>): Pick<Workload, 'valueBytes'> {
  const valueBytes = Number(given);
  if (valueBytes === 0) return {};
  if (valueBytes >= minValueBytes && valueBytes <= maxValueBytes) return { valueBytes };
  throw new UsageError(`--option value-bytes: expected 0, or ${minValueBytes} to ${maxValueBytes}, found ${given}`);
}
