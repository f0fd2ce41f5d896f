<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.murmuration</groupId>
    <artifactId>murmuration-parent</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <!-- Only lists the modules. "-pl framework" selects none of them, so use "-pl framework/runtime -am". -->
  <artifactId>murmuration-framework-modules</artifactId>
  <packaging>pom</packaging>
  <name>Murmuration: the framework's modules</name>

  <modules>
    <module>machine</module>
    <module>raft</module>
    <module>state</module>
    <module>runtime</module>
  </modules>

  <properties>
    <unpublished>true</unpublished>
    <!-- Otherwise javadoc:aggregate would skip the four modules too. -->
    <maven.javadoc.skip>false</maven.javadoc.skip>
  </properties>
</project>
