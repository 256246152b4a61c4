/** The fixed list of extensions. Without its line, and any in `api.ts`, an extension's directory can be deleted. */
export { crashPoints } from './crash-points/index.ts';
export { fleets } from './fleets/index.ts';
export { maelstrom } from './maelstrom/index.ts';
export { simulation } from './simulation/index.ts';
export { webApps } from './web-apps/index.ts';
