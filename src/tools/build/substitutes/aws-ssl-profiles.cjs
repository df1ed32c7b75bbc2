/** Replaces the CA certificates of mysql2's SSL profile "Amazon RDS", which the operator never selects. */

'use strict';
exports.ca = [];
