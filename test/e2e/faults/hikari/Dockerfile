# The image for HIKARI_IMAGE (test/e2e/run.ts)
FROM eclipse-temurin:17-jdk
ADD https://repo.maven.apache.org/maven2/com/zaxxer/HikariCP/6.3.3/HikariCP-6.3.3.jar /app/
ADD https://repo.maven.apache.org/maven2/com/mysql/mysql-connector-j/9.4.0/mysql-connector-j-9.4.0.jar /app/
ADD https://repo.maven.apache.org/maven2/org/slf4j/slf4j-api/2.0.17/slf4j-api-2.0.17.jar /app/
COPY Pool.java /app/
ENTRYPOINT ["java", "-cp", "/app/*", "/app/Pool.java"]
