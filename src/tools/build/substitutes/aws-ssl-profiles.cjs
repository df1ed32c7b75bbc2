'use strict';
/** Replaces the certificates of Amazon's databases (mysql2's profile "Amazon RDS"): the function only connects to pods of the cluster. */
exports.ca = [];
