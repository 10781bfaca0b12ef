#include "backends/health/fifo.h"

#include <stdio.h>
#include <string.h>

#include "backends/health/io/area.h"

#define SERVICE_SIZE 256

const struct notify_fifo_list health_fifo_list = {"/noria-health:health-engine/notify-fifo",
                                                  AREA_HEALTH};

/* "[192.0.2.1]:tcp:80", "FWM 7", "[NAME]:0" of a group. */
static void put_service(const struct health_service *service, char text[SERVICE_SIZE])
{
    if (service->group)
        snprintf(text, SERVICE_SIZE, "[%s]:0", service->name);
    else if (!strcmp(service->protocol, "fwm"))
        snprintf(text, SERVICE_SIZE, "FWM %s", service->virtual_address);
    else
        snprintf(text, SERVICE_SIZE, "[%s]:%s:%s", service->virtual_address, service->protocol,
                 service->virtual_port);
}

void fifo_server(const struct health_server *server, const struct health_occasion *occasion)
{
    const struct health_service *service = server->service;
    char virtual[SERVICE_SIZE];
    bool mark = !strcmp(service->protocol, "fwm");
    if (occasion->health == STEERING_UNCHECKED)
        return;
    put_service(service, virtual);
    notify_fifos_write(service->engine->fifos, "RS [%s]:%s:%u %s %s", server->address,
                       mark ? "none" : service->protocol, server->port, virtual,
                       occasion->health == STEERING_DOWN ? "DOWN" : "UP");
}

void fifo_quorum(const struct health_service *service, const struct health_quorum *quorum)
{
    char virtual[SERVICE_SIZE];
    put_service(service, virtual);
    notify_fifos_write(service->engine->fifos, "VS %s %s", virtual, quorum->lost ? "DOWN" : "UP");
}
