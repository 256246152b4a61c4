exports.kind = 'custom';
