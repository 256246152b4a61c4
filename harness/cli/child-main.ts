/** The CLI of a process that another command starts, such as a run of a campaign. */
import module from 'node:module';
import { compileCache } from '../support/installation.ts';

// Not NODE_COMPILE_CACHE, which the user's programs would inherit. Node 20 has no compile cache.
module.enableCompileCache?.(compileCache);
await import('./main.ts');
