// Hides the engine's bridges, as on a machine whose engine runs in a virtual machine.
require('node:os').networkInterfaces = () => ({});
require('node:module').syncBuiltinESMExports();
