# shellcheck shell=bash
# Installs MySQL components at the start of a member or a Job's server, because INSTALL COMPONENT is not
# replicated (docs/adr/0045). src/controller/features/components/desired.ts sets MYSQL_COMPONENTS and
# MYSQL_CLASSIC_HASHING.

# component_statements [MAY_RESTART]: Prints the statements for an init_file. They write no GTID, and ignore a
# component that is installed already or missing from the image.
#
# With MAY_RESTART and spec.components, they also remove all other components, and restart the server if any
# was added or removed. mysqld reads a component's options only if it is installed before the start.
component_statements() {
  local name names=${MYSQL_COMPONENTS:-} body='' kept="''" digest='(SELECT SUM(CRC32(component_urn)) FROM component)'
  has_builtin_md5 || [ "${MYSQL_CLASSIC_HASHING:-}" = off ] || names+=' classic_hashing'
  has_components && [ -n "$names" ] || return 0
  for name in $names; do
    name="'file://component_$name'" kept+=,$name
    body+="SET @urn=$name;INSTALL COMPONENT $name;"
  done
  # A component with tables in performance_schema, such as connection_control, cannot be initialised from an
  # init_file (error 3536). Its row in mysql.component makes the next start load it.
  body="BEGIN DECLARE CONTINUE HANDLER FOR SQLEXCEPTION DO 0;DECLARE CONTINUE HANDLER FOR 3536
INSERT component SELECT 0,IFNULL(MAX(component_group_id),0)+1,@urn FROM component HAVING NOT MAX(component_urn=@urn)<=>1;$body END"
  # SIGNAL skips the rest of the init_file, which the shutdown would interrupt.
  [[ -z ${1:-} || -z ${MYSQL_COMPONENTS:-} ]] || body="BEGIN SET @old=$digest;$body;DELETE FROM component WHERE component_urn NOT IN($kept);COMMIT;
IF NOT @old<=>$digest THEN SET GLOBAL super_read_only=1;RESTART;SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT='restarting for spec.components';END IF;END"
  procedure_statements set_components "$body"
}
