/** The fixed list of extensions. To remove one, delete its directory, and its lines here and in the other lists. */
export { crashPoints } from './crash-points/index.ts';
export { fleets } from './fleets/index.ts';
export { maelstrom } from './maelstrom/index.ts';
export { simulation } from './simulation/index.ts';
export { webApps } from './web-apps/index.ts';
