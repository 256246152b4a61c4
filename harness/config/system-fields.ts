/** The fields that extensions add to systems. They have their own file, because the package's types must not reach Zod. */
import type { SystemFields } from '../../system-under-test/define/system-fields.ts';
import * as ofExtensions from '../extensions/system-fields.ts';

export const systemFields: readonly SystemFields[] = Object.values(ofExtensions);
