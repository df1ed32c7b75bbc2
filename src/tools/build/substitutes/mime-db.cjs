'use strict';
/** Replaces mime-db by an empty list. Express looks up the type of a file that it sends there, but no answer of the function has a body. */
module.exports = {};
