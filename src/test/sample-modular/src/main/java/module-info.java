/** The module is open because Spring subclasses its beans. */
open module example {
    requires io.flomd.client;
    requires io.flomd.embedded;
    requires io.flomd.spring;
    requires spring.aop;
    requires spring.beans;
    requires spring.boot;
    requires spring.boot.autoconfigure;
    requires spring.context;
    requires spring.core;
}
