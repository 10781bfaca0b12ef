#include "view/chart.h"

struct chart chart_new(int64_t start, int64_t seconds, int width)
{
    struct chart chart = {.start = start, .seconds = seconds, .width = width};
    for (int i = 0; i < width; i++)
        chart.values[i] = -1;
    return chart;
}

void chart_add(struct chart *chart, int64_t end, int64_t interval, double value)
{
    const int64_t first = (end - interval - chart->start) * chart->width / chart->seconds;
    const int64_t last = ((end - chart->start) * chart->width - 1) / chart->seconds;
    for (int64_t i = first < 0 ? 0 : first; i <= last && i < chart->width; i++)
        if (value > chart->values[i])
            chart->values[i] = value;
    if (value > chart->peak)
        chart->peak = value;
}

struct format chart_label(double value, bool octets)
{
    struct format label;
    if (octets)
        return format_octets((uint64_t)value);
    if (value >= 100)
        return format_amount((uint64_t)value);
    snprintf(label.text, sizeof(label.text), "%.3g", value);
    return label;
}
