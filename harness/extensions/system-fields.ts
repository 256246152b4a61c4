/**
 * The fields that extensions add to the definitions of systems. They are not in `Extension`, because `defineSystem` needs
 * them at once, and commands such as `--help` must not load them.
 */
export { applications } from './web-apps/system/index.ts';
