<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <!-- The archive contains the launcher, its libraries in lib/, a sample configuration, and the files for monitoring. -->
  <id>node</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <baseDirectory>assent</baseDirectory>
  <files>
    <file>
      <source>../assent</source>
      <fileMode>0755</fileMode>
    </file>
    <file>
      <source>src/main/conf/node.yaml</source>
    </file>
    <file>
      <source>../LICENSE</source>
    </file>
    <file>
      <source>../monitoring/alerts.yaml</source>
      <outputDirectory>monitoring</outputDirectory>
    </file>
    <file>
      <source>../monitoring/dashboard.json</source>
      <outputDirectory>monitoring</outputDirectory>
    </file>
  </files>
  <dependencySets>
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <scope>runtime</scope>
    </dependencySet>
  </dependencySets>
</assembly>
