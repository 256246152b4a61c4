exports.early = Object.keys(require('../modules-commonjs.cjs'));
exports.parent = module.parent === require.main;
