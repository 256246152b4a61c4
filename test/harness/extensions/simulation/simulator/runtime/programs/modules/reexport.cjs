module.exports = require('./babel.cjs');
