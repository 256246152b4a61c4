/** Reads the parts of a campaign record from which a search derives its findings and its verdict. */

import type { CrashRun, SearchRecord } from '../../../store/search-record.ts';
import { defined } from '../../../support/defined.ts';

export const searchOf = ({ crash }: { readonly crash?: SearchRecord }): SearchRecord =>
  defined(crash, 'the record is that of a crash search');

export const crashOf = ({ crash }: { readonly crash?: CrashRun }): CrashRun =>
  defined(crash, 'every run of a crash search records its point');
