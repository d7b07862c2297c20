<#--
  The template of META-INF/third-party/NOTICES.txt in the program; see the profile "program" in pom.xml.

  These jars contain no license file, and are not under the Apache License. The stage "release" of .ci/run fails if one
  is missing here. The copyrights are from each project's sources.
-->
<#assign bare = {
  "antlr4-runtime": ["bsd_3.txt", "Copyright (c) 2012-2017 The ANTLR Project. All rights reserved."],
  "asm": ["bsd_3.txt", "Copyright (c) 2000-2011 INRIA, France Telecom. All rights reserved."],
  "h2": ["epl_v1.txt", "Copyright 2004-2025 H2 Group."],
  "istack-commons-runtime": ["bsd_3.txt", "Copyright (c) 1997, 2023 Oracle and/or its affiliates. All rights reserved."],
  "logback-classic": ["epl_v2.txt", "Copyright (C) 1999-2026, QOS.ch. All rights reserved."],
  "logback-core": ["epl_v2.txt", "Copyright (C) 1999-2026, QOS.ch. All rights reserved."],
  "re2j": ["bsd_3.txt", "Copyright 2010 The Go Authors. All rights reserved."],
  "webjars-locator-lite": ["mit.txt", "Copyright (c) 2013 James Ward"],
  "zstd-jni": ["bsd_2.txt", "Copyright (c) 2014-2015, Yann Collet. Copyright (c) 2015, Luben Karavelov. All rights reserved.",
    "Contains Zstandard (bsd_3.txt): Copyright (c) 2016-2022, Meta Platforms, Inc. and affiliates. All rights reserved."]
}>
<#macro entry name project licenses>

${name}-${project.version}.jar
    License: ${licenses?join("; ")}
  <#if bare[name]??>
    Text: ${bare[name][0]}
    <#list bare[name][1..] as line>
    ${line}
    </#list>
  <#elseif licenses?size == 1 && licenses[0]?matches(".*Apache.*2\\.0")>
    Text: apache_v2.txt
  </#if>
  <#if project.url??>
    Project: ${project.url}
  </#if>
    Sources: ${project.groupId}:${name}:${project.version} on Maven Central
</#macro>
Event Receipts contains the following libraries, unchanged.

"Text" names the standard text of the license, which is in this directory. Its placeholders stand for the library's
copyright. If an entry names no text, the license is in the library's jar. Many jars also contain further notices.
<#list dependencyMap as dependency>
  <@entry dependency.key.artifactId dependency.key dependency.value/>
  <#-- Spring Boot's plugin adds this jar, which is not a dependency. -->
  <#if dependency.key.artifactId == "spring-boot">
    <@entry "spring-boot-jarmode-tools" dependency.key dependency.value/>
  </#if>
</#list>
