/**
 * Replaces mime-db with an empty table. Express uses it to look up the content type of a file that it sends,
 * and the operator sends no files.
 */

'use strict';
module.exports = {};
