# Lines of words that configure, by the schema alone: a library without a session, for its tests.
file(GLOB grammar_sources CONFIGURE_DEPENDS cli/grammar/*.c)
add_library(noria_grammar STATIC ${grammar_sources}
  agent/schema/schema_words.c base/like.c base/outcome.c base/yang_string.c)
target_include_directories(noria_grammar PUBLIC ${CMAKE_SOURCE_DIR})
target_compile_definitions(noria_grammar PUBLIC _GNU_SOURCE)
